// Package smalldisk gives tests on Linux a file system that they can fill.
package smalldisk
