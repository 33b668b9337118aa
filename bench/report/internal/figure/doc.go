// Package figure draws the figures and table charts of a document as SVG. It knows nothing about
// results.
//
// Every figure is drawn in a wide and a narrow size, and the page shows the one that fits, so that
// text keeps its size. Curves are labeled at their ends if there is room. No information depends on
// color alone: each of the first six styles also has its own dash pattern and marker. Colors are CSS
// classes that the page's style sheet defines.
//
// The SVG is generated with html/template, so names cannot inject markup. A curve has a gap at values
// that are not finite or that a logarithmic axis cannot show.
//
// The tooltips of a curve are stored in attributes of its path: data-l has the formatted value of each
// point, and data-x has its formatted position. Without data-x, the positions are those of the curve whose number
// is in data-s, or else those of the previous curve.
package figure
