package main

// slowFollower gives n3 half of the load.
const slowFollower = "--leader 1 --rate 2k/s --size 1KiB --fault 'slow 1MB/s node 1 -> node 3 at 1s' "
