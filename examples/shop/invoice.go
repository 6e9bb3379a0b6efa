package main

import (
	"bytes"
	"context"
	"fmt"
	"html/template"

	"github.com/workpull/operator/client"
	"github.com/workpull/operator/job"
	"github.com/workpull/operator/runtime/worker"
)

var taxPercent = map[string]int64{"DE": 19, "FR": 20, "NL": 21}

// Package html/template escapes the customer's text.
var invoicePage = template.Must(template.New("").Funcs(template.FuncMap{"euros": euros}).Parse(`<!doctype html>
<meta charset="utf-8">
<title>Invoice {{.Order.Number}}</title>
<h1>Invoice {{.Order.Number}} for {{.Order.Customer}}</h1>
<ul>
{{- range .Order.Items}}
<li>{{.Quantity}} × {{.Name}} at {{euros .Cents}}</li>
{{- end}}
</ul>
<p>Net {{euros .Net}}, tax {{euros .Tax}}, total {{euros .Total}}</p>
`))

func euros(cents int64) string { return fmt.Sprintf("€%d.%02d", cents/100, cents%100) }

// invoiceID gives each order one job, however often its request is repeated.
func invoiceID(number string) string { return "invoice-" + number }

func invoiceJob(o order) client.Job {
	return client.Job{ID: invoiceID(o.Number), JSON: o, Options: job.Options{Kind: "invoice"}}
}

// makeInvoice renders an invoice, and has it mailed. The mail's id is made from this job's, so a retry adds no mail.
func (h handlers) makeInvoice(ctx context.Context, j *worker.Job, o order) error {
	// A retry cannot repair a bad order, so these jobs are dead at once.
	if err := o.check(); err != nil {
		return worker.Dead(err)
	}
	percent, ok := taxPercent[o.Country]
	if !ok {
		return worker.Dead(fmt.Errorf("no tax rate for the country %.20q", o.Country))
	}

	var net int64
	for _, i := range o.Items {
		net += i.Quantity * i.Cents
	}
	tax := (net*percent + 50) / 100 // rounded to whole cents

	var page bytes.Buffer
	if err := invoicePage.Execute(&page, map[string]any{"Order": o, "Net": net, "Tax": tax, "Total": net + tax}); err != nil {
		return err // the job is retried later
	}
	worker.SetResult(ctx, page.Bytes(), "text/html; charset=utf-8")
	if o.Email == "" {
		return nil
	}
	return h.followWithMail(ctx, j, mail{To: o.Email, Subject: "Invoice " + o.Number, HTML: page.String()})
}
