import { posix } from 'node:path';
import { foldersUp, resolvePath, type SourceTree } from '../../../shared/iac/checkout/tree.ts';
import { stackTool } from '../../../shared/iac/stack-tools.ts';
import { versionFault } from '../../../shared/iac/values/version.ts';
import type { Tool, ToolWork } from '../../../shared/model/iac/tool-work.ts';
import { ToolFailed } from '../diagnostics/tool-failed.ts';
import type { StackSupport } from './driver.ts';

type Work = Pick<ToolWork, 'tool' | 'version' | 'root' | 'environment' | 'destroys'>;

interface VersionFile {
  readonly path: string;
  /** May be anything, even a secret behind a link: only `exact` goes into messages. */
  readonly text: string;
  readonly exact: string | undefined;
}

/** The nearest version file, from the stack's folder up to the top of the repository. */
function versionFile(tree: SourceTree, { root }: Pick<Work, 'root'>, tool: Tool): VersionFile | undefined {
  const path = foldersUp(root.path)
    .map((folder) => posix.join(resolvePath(tree, '.', folder) ?? folder, stackTool(tool).versionFile))
    .find((one) => tree.files.has(one) || tree.gaps.has(one));
  if (path === undefined) return undefined;
  const text = new TextDecoder()
    .decode(tree.files.get(resolvePath(tree, '.', path) ?? path)?.body)
    .replace(/#.*/g, '')
    .trim();
  return { path, text, exact: /^v?(\d{1,6}\.\d{1,6}\.\d{1,6}(?:-(?:alpha|beta|rc)[\d.]{0,12})?)$/.exec(text)?.[1] };
}

/**
 * Returns the tools to install: the line's tool and, for a wrapper, the engine it runs.
 * The line's `version` overrides a version file.
 * @param savedPlan path of the approved plan, when applying.
 * @throws ToolFailed `wrong-version`, `tool-too-old`
 */
export function versionsToInstall(
  tree: SourceTree,
  work: Work,
  { plannedWith }: Pick<StackSupport, 'plannedWith'>,
  savedPlan?: string,
): [Tool, string][] {
  const { engines = [], chooseEngine } = stackTool(work.tool);
  const chosen = chooseEngine?.(work.environment, (tool) => versionFile(tree, work, tool) !== undefined);
  return [...(chosen === undefined ? engines : [chosen]), work.tool].map((tool) => {
    if (tool === work.tool && work.version !== undefined) return [tool, work.version];
    const file = versionFile(tree, work, tool);
    const { defaultVersion } = stackTool(tool);
    // Earlier versions of Lockkeeper ignored these files. What they planned must still apply, and what they created must still be destroyed.
    if (file === undefined || (savedPlan && plannedWith?.(savedPlan)) === defaultVersion) return [tool, defaultVersion];
    const refusal = versionFileError(file, tool);
    if (refusal !== undefined && !work.destroys) throw refusal;
    return [tool, (refusal === undefined ? file.exact : undefined) ?? defaultVersion];
  });
}

function versionFileError({ path, text, exact }: VersionFile, tool: Tool): ToolFailed | undefined {
  const { defaultVersion, versionParam = 'version' } = stackTool(tool);
  const fix = `Write a version such as ${defaultVersion} there, or set \`${versionParam}\` on the line.`;
  if (exact !== undefined && versionFault(stackTool(tool), exact, undefined) === 'too-old')
    return new ToolFailed({
      cause: 'tool-too-old',
      message: `${path} asks for ${tool} ${exact}, but ${stackTool(tool).minimumVersion} is the oldest supported. ${fix}`,
    });
  // These keywords leave the choice to `required_version`, which the tool enforces itself.
  if (exact !== undefined || /^(?:latest(?:-allowed|-stable)?|min-required)$/.test(text)) return undefined;
  return new ToolFailed({
    cause: 'wrong-version',
    message: `${path} does not name one exact version of ${tool}. ${fix}`,
  });
}

/** A warning if a version file asks for another version than the one that runs. */
export function versionWarning(tree: SourceTree, work: Work, running: string): string | undefined {
  const file = versionFile(tree, work, work.tool);
  if (file === undefined || file.exact === running) return undefined;
  const runs = `${work.tool} ${running} is used`;
  if (file.exact === undefined)
    return `${file.path} does not name one exact version, and ${runs}. Write an exact version there.`;
  const fix =
    work.version === undefined
      ? `Put ${work.tool} ${file.exact} first on the PATH.`
      : `The line's \`${stackTool(work.tool).versionParam ?? 'version'}\` wins: remove one of the two.`;
  return `${file.path} asks for ${file.exact}, but ${runs}. ${fix}`;
}
