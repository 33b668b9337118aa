// Reverses the function separate in streams.go, which describes the format.
function restoreModule(buffer) {
  const data = new Uint8Array(buffer), view = new DataView(buffer), word = (i) => view.getUint32(256 + 4 * i, true);
  if (data[1] === 0x61) return data; // a plain module, which older versions installed
  const from = word(0), to = word(1), next = [268 + 4 * word(2)];
  for (let s = 0; s < word(2); s++) next.push(next[s] + word(3 + s));
  const out = new Uint8Array(data.length - next[0]), generalEnd = next[1];
  out.set(data.subarray(next[0], next[0] += from));
  let at = from;
  const move = (s) => at < to ? out[at++] = data[next[s]++] : 0;
  const number = (s) => {
    for (let shift = 0, value = 0; ; shift += 7) {
      const b = move(s);
      if (shift < 14) value |= (b & 127) << shift;
      if (b < 128) return value;
    }
  };
  const previous = new Uint8Array(5); // the last return address
  while (at < to) {
    const kind = data[move(0)], form = kind >> 4, s = kind & 15;
    if (form === 2) move(0);
    const start = at;
    for (let count = form === 3 ? 1 + number(s) : form && 1; count > 0; count--) number(s);
    if (form !== 4 || at - start !== previous.length) continue;
    for (let i = 0; i < previous.length; i++) {
      const b = out[start + i];
      out[start + i] = previous[i] = (b & 128) | ((b + previous[i]) & 127);
    }
  }
  out.set(data.subarray(next[0], generalEnd), to);
  return out;
}
