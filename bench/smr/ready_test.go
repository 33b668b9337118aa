package smr

import (
	"reflect"
	"testing"
)

// Reset names each field, so it could leave out a new one.
func TestResetEmptiesEveryField(t *testing.T) {
	var rd Ready
	v := reflect.ValueOf(&rd).Elem()
	for i := range v.NumField() {
		switch f := v.Field(i); f.Kind() {
		case reflect.Slice:
			f.Set(reflect.MakeSlice(f.Type(), 1, 1))
		case reflect.Bool:
			f.SetBool(true)
		default:
			f.Set(reflect.ValueOf(1).Convert(f.Type()))
		}
	}
	rd.Reset()
	want := reflect.ValueOf(Ready{Deadline: Never})
	for i := range v.NumField() {
		f, name := v.Field(i), v.Type().Field(i).Name
		if f.Kind() == reflect.Slice {
			if f.Len() != 0 || f.Cap() != 1 {
				t.Errorf("%s has length %d and capacity %d, want 0 and 1", name, f.Len(), f.Cap())
			}
		} else if !f.Equal(want.Field(i)) {
			t.Errorf("%s is %v, want %v", name, f, want.Field(i))
		}
	}
}
