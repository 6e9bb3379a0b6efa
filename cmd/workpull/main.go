// Command workpull is the program of the stock image: the producer, and the agent of handlers.
package main

import "github.com/workpull/operator/runtime/stock"

func main() { stock.Main() }
