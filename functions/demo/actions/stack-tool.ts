import { execFile } from 'node:child_process';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import type { DemoContext } from '../context/context.ts';

/** Runs the locally installed Terraform or OpenTofu. */

const run = promisify(execFile);

export async function installedTool(): Promise<'terraform' | 'tofu' | undefined> {
  for (const tool of ['terraform', 'tofu'] as const) {
    const answer = await run(tool, ['version'], { env: bare }).catch(() => undefined);
    if (answer) return tool;
  }
  return undefined;
}

const bare = { PATH: process.env['PATH'] ?? '', CHECKPOINT_DISABLE: '1' };

/** A root module with its state outside the repository, in place of a remote backend. */
export const shopRoot = (context: DemoContext): string => `terraform {
  backend "local" {
    path = ${JSON.stringify(join(context.folder, 'shop.tfstate'))}
  }
}

variable "size" {
  type = number
}

resource "terraform_data" "queue" {
  input = "shop-orders"
}

resource "terraform_data" "workers" {
  input = var.size
}

output "queue" {
  value = terraform_data.queue.output
}
`;

/** Applies the root outside Lockkeeper. */
export async function applyByHand(context: DemoContext, tool: string, root: string, size: number): Promise<void> {
  const folder = join(context.folder, 'by-hand');
  mkdirSync(folder, { recursive: true });
  writeFileSync(join(folder, 'main.tf'), root);
  const options = { cwd: folder, env: { ...bare, HOME: folder } };
  await run(tool, ['init', '-input=false'], options);
  await run(tool, ['apply', '-input=false', '-auto-approve', `-var=size=${size}`], options);
}
