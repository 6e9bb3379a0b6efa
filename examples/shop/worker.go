package main

import (
	"github.com/workpull/operator/client"
	"github.com/workpull/operator/runtime/worker"
)

// handlers run the jobs. Both pools run all of them, and the lanes decide which pool gets which kind.
type handlers struct {
	jobs    *client.Client
	mailURL string
}

func (h handlers) byKind() worker.Handler {
	return worker.Kinds{
		"invoice": worker.JSON(h.makeInvoice),
		"mail":    worker.JSON(h.sendMail),
		"digest":  worker.JSON(h.sendDigest),
		"summary": worker.JSONWithResult(h.summarizeImport),
	}.Handle
}
