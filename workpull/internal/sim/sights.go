package sim

// Sights are what follows from faults and has to be seen often enough for the
// histories to mean something.
const (
	Recalls = iota
	GivenBack
	LateConfirmations
	DeadLetters
	Redriven
	Dropped
	DiedTogether
	Suspects
	Suspended
	LeasesLost
	Replacements
	GoneWorkers
	StoppedWorkers
	Violators
	Resent
	SecondRuns
	Refused
	RetiredRebound
	Failures
	Respawns
	Resets
	StaleAnswers
	FencedOrphans
	LoadedUnaccepted
	RunAfterLoad
	ResubmittedDone
	UntoldConfirmations
	Pages
	ShortPages
	SendingFull
	Overdrawn
	Saves
	ResumedDelayed
	ResumedDead
	ResumedDropped
	ToldAgain
	ReloadsFenced
	Adoptions
	AdoptedWhenOver
	AdoptedAndBack
	LateOfEarlier
	OlderRefused
	UnclearStores
	Snoozes
	ResumedSnoozed
	AdoptedSnoozes
	DeclaredDead
	EarlyResumes
	RunAfterResume
	CanceledWaiting
	CanceledHeldBack
	CanceledDelayed
	CanceledDead
	CanceledBuffered
	CanceledRunning
	CanceledEnding
	CanceledAnnounced
	CanceledUnreceived
	Interrupts
	InterruptedAdopted
	InterruptedStale
	CanceledPanics
	CanceledGivenBack
	CanceledDeclined
	CanceledUnbound
	CanceledConfirmed
	ResumedCanceled
	ResumedDone
	LookUps
	FailedLookUps
	RetriedElsewhere
	RetriedAtSamePod
	PausedWorkers
	Unanswered
	Culprit
	Checkpoints
	Moves
	PodRestarts
	SlotsKept
	KilledWhileDraining
	RedrivenDelayed
	KnownFromHistory
	AtLimit
	Listed
	ListsContinued
	TimedOut
	AdoptedTimedOut
	ResultsKept
	ResultsTooLarge
	LateResults
	ResumedScheduled
	CanceledScheduled
	Expired
	ExpiredRunning
	LowerTurns
	GroupTurns
	FullGroups
	AtRateLimit
	SavedStarts
	LateDeclines
	DeclinesOfEarlier
	RepeatedDeclines
	DeclinesBeforeRedrive
	ProgressShown
	AdoptedProgressShown
	LaneChanges
	LaneTurns
	FullLanes
	Classified
	Withheld
	SparedAtCanary
	SparedWitness
	sights
)

var sightTable = [sights]struct {
	name  string
	floor int
}{
	Recalls: {"recall", 2_000}, GivenBack: {"job given back", 1_000}, LateConfirmations: {"late confirmation", 15},
	DeadLetters: {"dead letter", 500}, Redriven: {"redriven", 300}, Dropped: {"dropped", 100},
	DiedTogether: {"died together", 500}, Suspects: {"suspect alone", 200},
	Suspended: {"suspended binding", 500}, LeasesLost: {"lease lost", 300}, Replacements: {"replaced binding", 100},
	GoneWorkers: {"worker gone", 300}, StoppedWorkers: {"worker stopped", 100}, Violators: {"violator", 100},
	Resent: {"job sent again", 2_000}, SecondRuns: {"second run", 1_000}, Refused: {"second worker refused", 100},
	RetiredRebound: {"retired worker bound again", 20},
	Failures:       {"terminal failure", 200}, Respawns: {"respawn", 200}, Resets: {"reset", 500},
	StaleAnswers: {"stale answer of the queue", 1_000}, FencedOrphans: {"operation of an older session fenced", 20},
	LoadedUnaccepted: {"loaded and not accepted", 200}, RunAfterLoad: {"run again after a load", 1_000},
	ResubmittedDone: {"resubmitted when done", 200}, UntoldConfirmations: {"confirmed and not told", 50},
	ShortPages: {"page that ends at its size", 400}, SendingFull: {"sending at its budget", 60}, Overdrawn: {"memory overdrawn", 500},
	Pages: {"page of payloads", 20_000}, Saves: {"progress saved", 1_500}, ResumedDelayed: {"delayed after a load", 15}, ResumedDead: {"dead after a load", 40},
	ResumedDropped: {"given up after a load", 1}, ToldAgain: {"told again", 200}, ReloadsFenced: {"reload fenced", 50}, Adoptions: {"adopted", 500},
	AdoptedWhenOver: {"adopted when it was over", 8}, AdoptedAndBack: {"adopted and given back", 2}, LateOfEarlier: {"late confirmation of an earlier epoch", 40}, OlderRefused: {"lower epoch refused", 300},
	UnclearStores: {"unclear whether a job was done before", 20},
	Snoozes:       {"snoozed", 1_500}, ResumedSnoozed: {"snoozed after a load", 200}, AdoptedSnoozes: {"adopted and snoozed", 2}, DeclaredDead: {"declared dead", 300},
	EarlyResumes: {"resumed before the drain is complete", 500}, RunAfterResume: {"run after a resume", 500},

	CanceledWaiting: {"canceled while waiting", 800}, CanceledHeldBack: {"canceled while held back", 200}, CanceledDelayed: {"canceled while delayed", 200},
	CanceledDead: {"canceled while dead", 60}, CanceledBuffered: {"canceled while buffered", 1_000}, CanceledRunning: {"canceled while running", 700},
	CanceledEnding: {"canceled too late", 100}, CanceledAnnounced: {"canceled while announced", 1},
	CanceledUnreceived: {"canceled and not sent again", 5}, Interrupts: {"handler interrupted", 500}, InterruptedAdopted: {"adopted and interrupted", 15},
	CanceledPanics: {"interrupted handler panicked", 15}, CanceledGivenBack: {"canceled and given back", 500}, CanceledDeclined: {"canceled and declined", 250},
	CanceledUnbound: {"canceled and its binding ended", 300}, CanceledConfirmed: {"canceled and confirmed", 400},
	InterruptedStale: {"interrupted in a job of an earlier binding", 15},
	ResumedCanceled:  {"canceled after a load", 80}, ResumedDone: {"canceled and confirmed after a load", 2},

	LookUps: {"look-up", 10_000}, FailedLookUps: {"failed look-up", 2_000},

	RetriedElsewhere: {"retried at another pod", 3_000}, RetriedAtSamePod: {"retried at the same pod", 20}, PausedWorkers: {"paused worker", 100},
	Unanswered: {"unanswered", 400}, Culprit: {"culprit", 10}, Checkpoints: {"checkpoint", 10}, KilledWhileDraining: {"killed while draining", 150},
	Moves: {"move", 0}, PodRestarts: {"pod restarted", 0}, SlotsKept: {"slots kept", 0}, // these have tests of their own

	RedrivenDelayed: {"redriven while delayed", 700}, KnownFromHistory: {"known from an earlier session", 20}, AtLimit: {"at the limit", 20_000},
	Listed: {"listed", 100_000}, ListsContinued: {"list continued in another session", 700},

	TimedOut: {"timed out", 500}, AdoptedTimedOut: {"adopted and timed out", 5},

	ResultsKept: {"result kept", 20_000}, ResultsTooLarge: {"result too large", 4_000},
	LateResults: {"late confirmation with a result", 10},

	ResumedScheduled: {"scheduled after a load", 500}, CanceledScheduled: {"canceled while scheduled", 10},
	Expired: {"expired", 1_000}, ExpiredRunning: {"expired while running", 100}, LowerTurns: {"turn of a lower priority", 300},
	GroupTurns: {"turn of another group", 100}, FullGroups: {"group at its limit", 1_000}, AtRateLimit: {"at the rate limit", 1_000},
	SavedStarts: {"starts saved", 200},

	LateDeclines: {"late failure, snooze or dead", 50}, DeclinesOfEarlier: {"late failure, snooze or dead of an earlier epoch", 40},
	RepeatedDeclines: {"outcome told again", 500}, DeclinesBeforeRedrive: {"outcome from before a redrive", 1},

	ProgressShown: {"progress shown", 4_000}, AdoptedProgressShown: {"progress of an adopted job shown", 150},

	LaneChanges: {"lanes changed", 300}, LaneTurns: {"turn of another lane", 50}, FullLanes: {"lane at its limit", 1_000}, Classified: {"kind read from a payload", 500},
	Withheld: {"withheld at a tick", 1_000}, SparedAtCanary: {"spared at a canary", 100}, SparedWitness: {"witness spared", 100},
}
