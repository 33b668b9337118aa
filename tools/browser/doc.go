// Package browser tests the pages of consbench report and consbench play in a browser, and takes
// the screenshots for the documentation. It is a separate module, so that consbench itself does
// not depend on a browser driver.
//
//	.ci/run browser  install a browser if there is none, and run the tests
//	make pictures    update the screenshots in results/pictures
//
// The tests look for Chromium or Chrome on the PATH. Set CONSBENCH_BROWSER to use another
// executable.
package browser
