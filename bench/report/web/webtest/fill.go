package webtest

import (
	"reflect"

	"github.com/consbench/consbench/bench/result"
)

// Fill sets every field that a file can set in the value that pointer points to. Strings become s, slices get two
// elements and maps one, and numbers and pointers get nonzero values.
func Fill(pointer any, s string) { fill(reflect.ValueOf(pointer).Elem(), s, 0) }

func fill(v reflect.Value, s string, depth int) {
	switch v.Kind() {
	case reflect.String:
		v.SetString(s)
	case reflect.Bool:
		v.SetBool(depth%2 == 0)
	case reflect.Float64:
		v.SetFloat(1.5 + float64(depth))
	case reflect.Int, reflect.Int64:
		v.SetInt(int64(1000 * (1 + depth)))
	case reflect.Uint, reflect.Uint32, reflect.Uint64:
		v.SetUint(uint64(1 + depth))
	case reflect.Pointer:
		v.Set(reflect.New(v.Type().Elem()))
		fill(v.Elem(), s, depth+1)
	case reflect.Slice:
		if v.Type().Elem().Kind() == reflect.Uint8 {
			return // raw JSON
		}
		if v.Type().Elem() == reflect.TypeFor[result.ScenarioRow]() {
			return // a row holds another comparison, so filling it would not end
		}
		v.Set(reflect.MakeSlice(v.Type(), 2, 2))
		for i := range 2 {
			fill(v.Index(i), s, depth+1)
		}
	case reflect.Map:
		v.Set(reflect.MakeMap(v.Type()))
		e := reflect.New(v.Type().Elem()).Elem()
		fill(e, s, depth+1)
		v.SetMapIndex(reflect.ValueOf(s), e)
	case reflect.Struct:
		for i := range v.NumField() {
			field := v.Type().Field(i)
			recursive := field.Type == reflect.PointerTo(v.Type())
			if !recursive && field.IsExported() && field.Tag.Get("json") != "-" { // no file can set a hidden field
				fill(v.Field(i), s, depth+1)
			}
		}
	}
}
