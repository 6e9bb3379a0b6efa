package children

import (
	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/internal/relaystatus"
)

// RelayCommand is how a relay is told its source.
type RelayCommand struct {
	// Name is the relay's command for the kind of source.
	Name string
	// Secret has the URL of the server, or is nil if the kind needs none. SecretVariable names the file with that URL.
	Secret         *v1alpha1.SecretKeyRef
	SecretVariable string
	// Place is the table or the queue, or "" for the relay's default. It is the value of PlaceVariable.
	Place         string
	PlaceVariable string
}

// RelayCommandOf returns the command for a source. It is zero for a kind that only a later release knows.
func RelayCommandOf(s *v1alpha1.Source) RelayCommand {
	switch {
	case s.Postgres != nil:
		return RelayCommand{
			Name: relaystatus.CommandPostgres, Secret: &s.Postgres.URLSecretKeyRef, SecretVariable: relaystatus.EnvDatabaseURLFile,
			Place: s.Postgres.Table, PlaceVariable: relaystatus.EnvTable,
		}
	case s.RabbitMQ != nil:
		return RelayCommand{
			Name: relaystatus.CommandRabbitMQ, Secret: &s.RabbitMQ.URLSecretKeyRef, SecretVariable: relaystatus.EnvBrokerURLFile,
			Place: s.RabbitMQ.Queue, PlaceVariable: relaystatus.EnvQueue,
		}
	case s.SQS != nil:
		return RelayCommand{Name: relaystatus.CommandSQS, Place: s.SQS.QueueURL, PlaceVariable: relaystatus.EnvQueueURL}
	}
	return RelayCommand{}
}
