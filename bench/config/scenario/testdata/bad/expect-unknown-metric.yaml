expect:
  - q99<=5ms
