/** Keeps repeated helpers, and decisions on untyped details or on the wording of messages, out of the source. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { filesMatching } from '../../suites.ts';

const root = join(import.meta.dirname, '../../..');
const source = filesMatching(['{shared,functions,infra,events}/**/!(*.test|*.fixture).ts'])
  .filter((file) => !/^functions\/demo\/|\/tests\//.test(file))
  .map((file) => ({ file, lines: readFileSync(join(root, file), 'utf8').split('\n') }));

const rules = [
  {
    rule: 'SHA-256 is computed in shared/json/sha256.ts',
    pattern: /\b(createHash|hash)\('sha256'/,
    refuses: ["createHash('sha256').update(body)", "hash('sha256', body)"],
    except: ['shared/json/sha256.ts'],
  },
  {
    rule: 'times are converted in shared/time/timestamps.ts',
    pattern: /new Date\(.+\)\.toISOString\(|Math\.floor\([\w.()]+ \/ 1000\)/,
    refuses: ['new Date(clock.now()).toISOString()', 'Math.floor(clock.now() / 1000)'],
    except: ['shared/time/timestamps.ts'],
  },
  {
    rule: 'git is started in shared/platform/git/git-process.ts',
    pattern:
      /(\(|\b(program|command|file): |= |^\s*)\[?['"`](\S*\/)?git(\.exe)?['"`]\s*[,;)\]]|\b(exec|spawn)\w*\(['"`]git /,
    refuses: [
      "execFile('git', args)",
      "run({ program: 'git', args })",
      "const program = '/usr/bin/git';",
      'execSync(`git show ${commit}`)',
      "  'git',",
    ],
    except: ['shared/platform/git/git-process.ts'],
  },
  {
    rule: 'HCL is parsed in shared/iac/hcl',
    // A pattern for a heredoc, a block's header or a reference, or a library that parses HCL.
    pattern:
      /<<-\?|(\/|\\b|\^|\(\?:|\|)(backend|dependency|include|locals|module|provider|resource|terraform|variable)(\\s[*+]| )("[(\\?[]|\\\{)|\b(local|var)\\\.|from '[^.'][^']*hcl/,
    refuses: [
      String.raw`/<<-?(\w+)\n/`,
      String.raw`/\bbackend\s+"?\w+"?\s*\{/`,
      String.raw`/^provider "(\w+)" \{/gm`,
      String.raw`/locals\s*\{/`,
      String.raw`/jsondecode\(var\.(\w+)\)/`,
      "import { parse } from '@cdktf/hcl2json';",
    ],
    except: ['shared/iac/hcl/expressions.ts', 'shared/iac/hcl/scanner.ts'],
  },
  {
    rule: 'the details of a problem are read in shared/errors/details.ts',
    pattern: /\bdetails(\?\.)?\[|\bdetails as |= [\w.?()]+\.details \?\? \{\}|\.details \?\? \{\}\) as /,
    refuses: ["problem.details?.['at']", 'details as Edit', 'const { line } = problem.details ?? {};'],
    except: ['shared/errors/details.ts'],
  },
  {
    rule: 'no decision depends on the wording of a message',
    pattern:
      /\b(message|hint|why|note)\??\.(includes|startsWith|endsWith|match|search)\(|\/\w*\.(test|exec)\([\w.?]*\b(message|hint|why|note)\)/,
    refuses: ['why?.message.includes(by)', '/disabled/i.test(thrown.problem.message)', "note.startsWith('The')"],
    except: [
      // These classify the text of a library, tool or service that offers no code.
      'functions/cli/backends/remote/aws-problem.ts',
      'functions/cli/parser-error.ts',
      'shared/iac/pulumi/commands/diagnostics.ts',
      'shared/iac/terraform/commands/terragrunt.ts',
      'shared/platform/aws/aws-errors.ts',
      'shared/platform/aws/codebuild-runner.ts',
      'shared/platform/github/client/failed-call.ts',
      'shared/yaml/shape-problems.ts',
      // Layout only: avoids a second period, and naming a resource twice.
      'shared/render/text/labels.ts',
    ],
  },
  {
    rule: 'commands are spelled in shared/advice',
    pattern:
      /^(?!\s*(\/?\*|\/\/)).*`\/?lockkeeper (plan|apply|destroy|approve|reject|status|show|rollback|run|drift|resource|env|state|aws|hold|retry)\b/,
    refuses: [
      "hint: 'Run `lockkeeper plan`.'",
      'const command = `lockkeeper run retry ${id}`;',
      '`/lockkeeper hold why`',
    ],
    except: [
      // A generated job's script, a reference page, and the help on comments.
      'functions/cli/init/ci/gitlab.ts',
      'infra/reference/plan-format-page.ts',
      'shared/render/github/comment-reply.ts',
    ],
  },
  {
    rule: 'no code edits a finished message',
    // Dropping the final period, so that a sentence can go on, does not depend on its words.
    pattern:
      /\b(message|hint|why|note)\)?\??\.(replace|replaceAll|split|indexOf|lastIndexOf|matchAll)\((?!\/\\\.\$\/, '')/,
    refuses: [
      "hint.replace(/^Select/, 'Otherwise, select')",
      "problem.hint?.replaceAll('<line>', line)",
      '(problem.hint ?? codes[code].hint).replace(command, named)',
      "message.split('. ')",
    ],
    except: [
      // These read the text of a commit, a library or a tool.
      'functions/tool-job/terraform/output/events.ts',
      'shared/iac/terraform/commands/terragrunt.ts',
      'shared/platform/github/commits.ts',
      'shared/render/text/commit-text.ts',
      'shared/reporting/publish/notifications/post-notification.ts',
    ],
  },
];

test.each(rules)('$rule', ({ pattern, refuses, except }) => {
  for (const example of refuses) expect(example).toMatch(pattern);
  const found = source.filter(({ lines }) => lines.some((line) => pattern.test(line))).map(({ file }) => file);
  expect(found.sort()).toEqual(except.toSorted());
});
