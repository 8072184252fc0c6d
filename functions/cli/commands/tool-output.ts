import type { Input } from '../model/input.ts';
import { toolOutput } from '../queries/tool-output.ts';
import { readCommand } from './command.ts';

export const toolOutputCommand = readCommand<Input<'run' | 'other'>>(toolOutput);
