package main

import (
	"errors"
	"regexp"
)

// order is the body of a request to the web service, and also the body of the job.
type order struct {
	Number   string `json:"number"`
	Customer string `json:"customer"`
	Email    string `json:"email,omitempty"` // gets the invoice
	Country  string `json:"country"`
	Items    []item `json:"items"`
}

type item struct {
	Name     string `json:"name"`
	Quantity int64  `json:"quantity"`
	Cents    int64  `json:"cents"` // the price of one, without tax
}

var (
	plainName   = regexp.MustCompile(`^[A-Za-z0-9-]{1,40}$`)
	mailAddress = regexp.MustCompile(`^[\w.+-]{1,60}@[\w.-]{1,60}$`)
)

// check returns an error that can be shown to the user.
func (o order) check() error {
	if !plainName.MatchString(o.Number) {
		return errors.New("the number must have 1 to 40 letters, digits and dashes")
	}
	if o.Customer == "" || o.Country == "" || len(o.Items) == 0 {
		return errors.New("an order needs a customer, a country and items")
	}
	if o.Email != "" && !mailAddress.MatchString(o.Email) {
		return errors.New("the email must be an address such as ann@example.com")
	}
	for _, i := range o.Items {
		if i.Name == "" || i.Quantity < 1 || i.Quantity > 10_000 || i.Cents < 1 || i.Cents > 100_000_000 {
			return errors.New("an item needs a name, a quantity from 1 to 10000, and cents from 1 to 100000000")
		}
	}
	return nil
}
