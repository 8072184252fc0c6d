/** The scripts that stand for a package manager on a job's `PATH`. They install it on first use, so other commands download nothing. */
import { join } from 'node:path';
import { shellQuote } from '../../../shared/text/shell-quote.ts';
import { installers } from './installers.ts';
import type { ManagerName, Pin } from './pins.ts';

export const versionArgument = (name: ManagerName): string => (name === 'go' ? 'version' : '--version');

/** A version manager's shim searches the `PATH` again, and must not come back to the script. */
const leavePath = (bin: string): string =>
  `_bin=${shellQuote(`${bin}:`)}; case $PATH in *"$_bin"*) PATH=\${PATH%%"$_bin"*}\${PATH#*"$_bin"} ;; esac`;

/**
 * Records its choice in `folder/chosen`, or creates `folder/failed`. If it could not install the manager, `folder/found` has the machine's version.
 * Calls that start together each install a copy, so none waits for a lock.
 * @param own the machine's program of that name.
 */
export function managerScript(pin: Pin, folder: string, own: string | undefined): string {
  const { name, version, accepts, oldestMajor = 0 } = pin;
  const { steps, bin } = installers[name];
  return `#!/bin/sh
_folder=${shellQuote(folder)} _own=${shellQuote(own ?? '')}
record() { printf '%s\\n' "$1" >"$_folder/chosen.$$" && mv "$_folder/chosen.$$" "$_folder/chosen"; }
choose() {
  ${leavePath(join(folder, 'bin'))}
  found=$(COREPACK_ENABLE_NETWORK=0 GOTOOLCHAIN=local "$_own" ${versionArgument(name)} 2>/dev/null) || found=
  found=\${found#"\${found%%[0-9]*}"}
  found=\${found%%[!0-9A-Za-z.-]*}
  case $found in ${accepts}) record "$_own"; return ;; esac
  echo ${shellQuote(`Installing ${name} ${version}.`)}
  copy=$_folder/copy
  mkdir "$copy" 2>/dev/null || { copy=$copy.$$; mkdir "$copy"; }
  if (cd "$copy" && ${steps(pin).join(' &&\n    ')}) >"$copy.log" 2>&1; then record "$copy/${bin}/${name}"; return; fi
  cat "$copy.log"
  echo ${shellQuote(`Cannot install ${name} ${version}.`)}
  printf %s "$found" >"$_folder/found"
  [ -n "$found" ] && [ "\${found%%.*}" -ge ${Math.min(oldestMajor, Number.parseInt(version, 10) || 0)} ] || return
  echo "Using this machine's ${name} $found instead." && record "$_own"
}
[ -s "$_folder/chosen" ] || (choose) </dev/null >&2 || { : >"$_folder/failed"; exit 127; }
read -r _chosen <"$_folder/chosen"
if [ "$_chosen" = "$_own" ]; then ${leavePath(join(folder, 'bin'))}; fi
exec "$_chosen" "$@"
`;
}

/** Other names under which a manager is installed, and the arguments that they stand for. */
export const aliases: Partial<Record<ManagerName, readonly [name: string, args: string]>> = {
  pnpm: ['pnpx', 'dlx'],
  yarn: ['yarnpkg', ''],
  bun: ['bunx', 'x'],
  uv: ['uvx', 'tool run'],
};

/**
 * Makes `corepack pnpm` the pinned pnpm. Corepack itself would take the newest release.
 * @param scripts the paths of the managers' scripts, by name.
 * @param own the machine's Corepack. Node.js 25 has none.
 */
export function corepackScript(scripts: ReadonlyMap<string, string>, bin: string, own: string | undefined): string {
  const cases = [...scripts].map(([name, script]) => `${name}) shift; exec ${shellQuote(script)} "$@" ;;`);
  const handOver = shellQuote(join(bin, '..', 'chose-version'));
  return `#!/bin/sh
[ -e ${handOver} ] || case $1 in
  ${cases.join('\n  ')}
  ${own ? `prepare|install|use|up) : >${handOver} ;;` : 'enable) exit 0 ;;'}
esac
${leavePath(bin)}
exec corepack "$@"
`;
}
