// The worker that runs the simulator. The page appends this file to Go's wasm_exec.js.
onmessage = async (event) => {
  const { id, program, args, topic, diagram } = event.data, self = /** @type {any} */ (globalThis);
  try {
    if (program) {
      const go = new self.Go();
      const { instance } = await WebAssembly.instantiate(program, go.importObject);
      go.run(instance); // until it first waits; it never ends
      postMessage({ id, text: "{}" });
    } else if (diagram) postMessage({ id, text: self.consbench.diagram(...diagram) });
    else postMessage({ id, text: self.consbench.run(JSON.stringify(args), topic) });
  } catch (e) {
    postMessage({ id, text: JSON.stringify({ error: `the simulator crashed: ${e}` }) });
  }
};
