"""Measures libraft and the built-in Raft, and writes results/libraft.md. Run it with make figures ONLY=libraft."""

import json
import pathlib
import shlex
import subprocess
from collections.abc import Iterator
from typing import Any

SIDES = {"built-in": "-p raft", "libraft": "--exec bin/libraft-node"}
ELECTIONS = "elections --trials 1000 -n 5 --delay 1ms"
RUN = "run --network sim -n 5 --delay 1ms --keys 100 -d 2s --warmup 200ms"
LOADS = ["--clients 1", "--clients 1 --sync-latency 1ms", "--rate 500/s", "--rate 1k/s", "--rate 2k/s"]


def consbench(arguments: str) -> Any:
    """Return the result of a command. A run that is not CORRECT raises an exception."""
    return json.loads(subprocess.check_output(["bin/consbench", *shlex.split(arguments), "--format=json", "--quiet"]))


def row(*cells: str) -> str:
    return "| " + " | ".join(cells) + " |"


def require_slower(medians: dict[str, int], situation: str) -> None:
    """Stop if the medians contradict the first sentence of the page."""
    if medians["libraft"] <= medians["built-in"]:
        raise SystemExit(f"results.txt says that libraft is slower {situation}, but the medians are {medians}")


def failover_rows() -> Iterator[str]:
    for pre_vote, flag in (("on", ""), ("off", "--pre-vote=false")):
        medians = {}
        for name, side in SIDES.items():
            result = consbench(f"{ELECTIONS} {side} {flag}")["settings"][0]
            if result["unfinished"]:
                raise SystemExit(f"{name}: {result['unfinished']} trials did not finish")
            phases = result["phases"]
            commit = phases["first_commit"]
            medians[name] = commit["p50_ns"]
            times = [phases["detected"]["p50_ns"]]
            times += [commit[key + "_ns"] for key in ("p50", "p90", "p99", "max", "mean")]
            yield row(pre_vote, name, *(f"{ns / 1e6:.0f}ms" for ns in times), f"{result['split_vote_rate']:.1%}")
        require_slower(medians, f"with pre-vote {pre_vote}")


def load_rows() -> Iterator[str]:
    for load in LOADS:
        medians = {}
        for name, side in SIDES.items():
            run = consbench(f"{RUN} {side} {load}")["runs"][0]
            times = [run["latency_ns"]["response"][key] for key in ("p50", "p90", "max")]
            medians[name] = times[0]
            costs = [run["per_commit"][key] for key in ("messages", "fsyncs")]
            yield row(f"`{load}`", name, *(f"{ns / 1e6:.1f}ms" for ns in times), *(f"{cost:.2f}" for cost in costs))
        if load.startswith("--rate"):
            require_slower(medians, f"at {load}")


version = subprocess.check_output(["dpkg-query", "-W", "-f=${Version}", "libraft-dev"], text=True)
if not version.startswith("0.15.0-"):
    raise SystemExit(f"results.txt explains the results of libraft 0.15.0; revise it for {version}")
page = pathlib.Path(__file__).with_suffix(".txt").read_text().format(
    version=version, elections=ELECTIONS, run=RUN,
    failovers="\n".join(failover_rows()), loads="\n".join(load_rows()))
pathlib.Path("results/libraft.md").write_text(page)
