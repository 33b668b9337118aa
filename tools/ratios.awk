# Prints the table of results/peers.md from the CSV export of several comparisons: a row for each file, with the
# throughput of its first side, and its ratio to that of each other side. Bold marks a ratio whose whole interval is below 1.
BEGIN { FS = "," }

NR == 1 {
	for (i = 1; i <= NF; i++) column[$i] = i
	next
}

$column["metric"] == "throughput" {
	file = $column["file"]
	if (!(file in cells)) {
		files[++count] = file
		cells[file] = sprintf(" %.2fM/s |", $column["base_median"] / 1e6)
	}
	if (count == 1) {
		base = $column["base"]
		side = $column["side"]
		sub(/:.*/, "", side)
		sides = sides " × " side " |"
		alignment = alignment "--:|"
	}
	if ($column["low"] == "") {
		print file ": too few valid runs for a confidence interval" >"/dev/stderr"
		failed = 1
		exit
	}
	bold = $column["low"] > 1 ? "**" : ""
	interval = sprintf("(%.2f to %.2f)", 1 / $column["high"], 1 / $column["low"])
	cells[file] = cells[file] sprintf(" %s%.2f%s %s |", bold, 1 / $column["ratio"], bold, interval)
}

END {
	if (failed || count == 0) exit 1
	print "| Workload | " base " |" sides
	print "|---|--:|" alignment
	for (i = 1; i <= count; i++) {
		name = files[i]
		sub(/\.json$/, "", name)
		print "| " name " |" cells[files[i]]
	}
}
