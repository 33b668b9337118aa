package result

// NoteFewFailovers is the [GateRow.Note] of the outage in two files with too few runs, if the user has caused their failovers.
const NoteFewFailovers = "too few runs, and each further run needs its own failover by hand"
