# Prints the help of the Makefile. Unless the variable all is 1, it gives only the names of the targets in a group.
BEGIN {
  FS = ":.*## "
  groups = split("slow results other", order, " ")
  heading["slow"] = "Slow checks"
  heading["results"] = "Figures and benchmarks"
  heading["other"] = "Other targets"
}

/^[a-z0-9-]+:.*## / {
  group = substr($2, 1, index($2, ": ") - 1)
  if (!(group in heading)) {
    printf "  make %-8s %s\n", $1, $2
  } else if (all) {
    text[group] = text[group] sprintf("\n  make %-13s %s", $1, substr($2, length(group) + 3))
  } else {
    startsLine = width[group] == 0 || width[group] + length($1) > 78
    if (startsLine) width[group] = 0
    text[group] = text[group] (startsLine ? "\n  " : "  ") $1
    width[group] += length($1) + 2
  }
}

END {
  printf "  %-13s %s\n", ".ci/run", "run the checks of a pull request (about 35 minutes)"
  print ""
  for (i = 1; i <= groups; i++) print heading[order[i]] ":" text[order[i]]
  if (!all) print "\nmake help ALL=1 describes each target."
}
