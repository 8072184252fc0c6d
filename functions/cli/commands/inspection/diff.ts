import { diffPlans } from '../../../queries/plans.ts';
import type { Input } from '../../model/input.ts';
import { readCommand } from '../command.ts';

export const diffCommand = readCommand<Input<'digest' | 'other'>>(diffPlans);
