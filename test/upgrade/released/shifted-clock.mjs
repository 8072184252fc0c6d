/** Preloaded into the CLI, so that a recorded approval request has not expired whenever the test runs. */
const shift = Number(new URL(import.meta.url).searchParams.get('by'));
const realNow = Date.now;
Date.now = () => realNow() + shift;
globalThis.Date = new Proxy(Date, {
  construct: (target, args, newTarget) => Reflect.construct(target, args.length === 0 ? [Date.now()] : args, newTarget),
});
