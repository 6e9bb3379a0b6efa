-- Written by create_all of SQLAlchemy 2.1.4.
CREATE TYPE priority AS ENUM ('HIGH', 'NORMAL', 'LOW');
CREATE DOMAIN tenant AS VARCHAR(50);
CREATE TABLE workpull_outbox (
	id SERIAL NOT NULL,
	body JSON NOT NULL,
	headers JSON,
	priority priority DEFAULT 'NORMAL' NOT NULL,
	group_name tenant,
	max_attempts INTEGER,
	available_at TIMESTAMP WITHOUT TIME ZONE DEFAULT now() NOT NULL,
	created_at TIMESTAMP WITHOUT TIME ZONE DEFAULT now(),
	relay_error VARCHAR(200),
	PRIMARY KEY (id)
);
