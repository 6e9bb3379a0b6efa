package main

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"strings"

	"github.com/workpull/operator/internal/httpapi"
	"github.com/workpull/operator/internal/rawjson"
	"github.com/workpull/operator/plugin/jobfile"
	"github.com/workpull/operator/plugin/site"
)

func (f *submitFlags) checkLike() error {
	switch {
	case f.flags.Changed("like") && f.like == "":
		return errors.New("--like is empty: want the id of a job")
	case f.like == "" && len(f.changes) > 0:
		return errors.New("--set changes the body of an earlier job: want --like ID with it")
	case f.like != "" && len(f.files) > 0:
		return errors.New("--like submits one job: want --set or -d with it, and no -f")
	case len(f.changes) > 0 && len(f.data) > 0:
		return errors.New("--set and -d exclude each other: -d replaces the whole body")
	}
	return nil
}

// followLike gives the job what the flags leave open from the earlier job of --like.
func (f *submitFlags) followLike(ctx context.Context, p *site.Producer) error {
	like, err := p.Like(ctx, f.like)
	if err != nil {
		return err
	}
	if len(f.data) == 0 {
		if like.Body, err = withChanges(like.Body, f.changes); err != nil {
			return err
		}
		f.copied, f.data = &like, []string{""}
	}
	if f.copied != nil || like.ContentType != "application/json" { // a new body shows itself whether it is JSON
		f.mediaType = cmp.Or(f.mediaType, like.ContentType)
	}
	header := jobfile.Header{}
	maps.Copy(header, like.Header)
	maps.Copy(header, f.header)
	o := &f.jobOptions
	f.header, o.Timeout, o.MaxAttempts, o.Priority = header, cmp.Or(o.Timeout, like.Timeout), cmp.Or(o.MaxAttempts, like.MaxAttempts), cmp.Or(o.Priority, like.Priority)
	o.Group, o.Lane, o.UniqueKey, o.After = cmp.Or(o.Group, like.Group), cmp.Or(o.Lane, like.Lane), cmp.Or(o.UniqueKey, like.UniqueKey), cmp.Or(o.After, like.After)
	return nil
}

// copiedMembers returns the body of --like as the members of a batch line.
func (f *submitFlags) copiedMembers() []byte {
	line, _ := json.Marshal(httpapi.Copy{Body: append([]byte{}, f.copied.Body...), ContentType: f.mediaType}) // it has only texts
	return line[1 : len(line)-1]
}

// withChanges applies the values of --set to a body. The other members keep their bytes.
func withChanges(body []byte, changes []string) (_ []byte, err error) {
	for _, change := range changes {
		path, value, ok := strings.Cut(change, "=")
		if !ok || path == "" {
			return nil, fmt.Errorf("--set is %.64q: want FIELD=VALUE, such as format=csv or page.size=20", change)
		}
		if !rawjson.Valid(body) {
			return nil, errors.New("--set needs a JSON body, and the job's is none: want -d with the whole body")
		}
		if body, err = withMember(bytes.TrimSpace(body), path, value); err != nil {
			return nil, fmt.Errorf("--set is %.64q: %w", change, err)
		}
	}
	return body, nil
}

// withMember sets a member of an object, or with a dot one of an inner object. A string stays a string. Any other
// value is read as JSON, and a new one only if it is valid JSON.
func withMember(object []byte, path, value string) (_ []byte, err error) {
	if object[0] != '{' {
		return nil, fmt.Errorf("%.40s is no object: want a field of one, or -d with the whole body", object)
	}
	outer, inner, nested := strings.Cut(path, ".")
	quoted, _ := json.Marshal(value) // a string has a JSON form
	var members [][]byte
	found := false
	for m := range rawjson.Members(object) {
		changed := m.Value
		switch {
		case m.Name == path && m.Value[0] == '"', m.Name == path && m.Value[0] == 'n' && !json.Valid([]byte(value)):
			changed = quoted
		case m.Name == path && !json.Valid([]byte(value)):
			return nil, fmt.Errorf("the field is %.40s: want a value in JSON", m.Value)
		case m.Name == path:
			changed = []byte(value)
		case nested && m.Name == outer:
			if changed, err = withMember(m.Value, inner, value); err != nil {
				return nil, err
			}
		}
		found = found || m.Name == path || nested && m.Name == outer
		members = append(members, append(bytes.Clone(m.Text[:len(m.Text)-len(m.Value)]), changed...))
	}
	if !found && nested {
		return nil, fmt.Errorf("there is no field %.40q: want the name of an object before the dot", outer)
	}
	if name, _ := json.Marshal(path); !found && json.Valid([]byte(value)) {
		members = append(members, fmt.Appendf(nil, "%s:%s", name, value))
	} else if !found {
		members = append(members, fmt.Appendf(nil, "%s:%s", name, quoted))
	}
	return fmt.Appendf(nil, "{%s}", bytes.Join(members, []byte(","))), nil
}
