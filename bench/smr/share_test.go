package smr

import "testing"

func TestAccountsBorrowOnlyWhatIsFree(t *testing.T) {
	free := 100
	hot := Account{Free: &free, Least: 10, Most: 95}
	other := hot
	for _, c := range []struct{ hot, other, hotLimit, otherLimit int }{
		{0, 0, 95, 95}, {70, 20, 80, 30}, {95, 10, 90, 10}, {0, 10, 90, 95},
	} {
		hot.Use(c.hot)
		other.Use(c.other)
		if hot.Limit() != c.hotLimit || other.Limit() != c.otherLimit {
			t.Errorf("%+v: the limits are %d and %d", c, hot.Limit(), other.Limit())
		}
	}
}
