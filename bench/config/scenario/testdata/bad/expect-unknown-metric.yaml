expect:
  - p999<=5ms
