package release

import (
	"archive/tar"
	"bytes"
	"compress/gzip"
	"errors"
	"fmt"
	"time"
)

// member is a file in a tarball.
type member struct {
	name string
	mode int64
	data []byte
}

// writeTarball writes a gzipped tar file into the release. It records no owner and no real time.
func (b builder) writeTarball(name string, members []member) error {
	var packed bytes.Buffer
	zw := gzip.NewWriter(&packed)
	tw := tar.NewWriter(zw)
	for _, m := range members {
		err := tw.WriteHeader(&tar.Header{Name: m.name, Mode: m.mode, Size: int64(len(m.data)), ModTime: time.Unix(0, 0)})
		if err == nil {
			_, err = tw.Write(m.data)
		}
		if err != nil {
			return fmt.Errorf("add %s to %s: %w", m.name, name, err)
		}
	}
	if err := errors.Join(tw.Close(), zw.Close()); err != nil {
		return fmt.Errorf("finish %s: %w", name, err)
	}
	return b.write(name, packed.Bytes())
}
