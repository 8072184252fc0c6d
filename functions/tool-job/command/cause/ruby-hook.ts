/** Code that Ruby loads before the command's own. It uses only the syntax of Ruby 2.3. */
import { reportFile } from './report.ts';

/** Reads the exception that ends the process. It loads no gem before that, because Bundler has yet to choose the versions. */
export const rubyHook = String.raw`
path = File.join(__dir__, '${reportFile}')
File.delete(path) rescue nil

at_exit do
  thrown = $!
  begin
    chain = [thrown].compact
    chain << chain.last.cause while chain.last&.cause && chain.size < 20
    # Rake prints an error, and then exits.
    chain = chain.drop(1) if thrown.is_a?(SystemExit)
    next if chain.empty? || (thrown.is_a?(SystemExit) && thrown.success?)
    names = %w[sqlstate message detail hint table column constraint]
    results = chain.select { |one| defined?(PG::Error) && one.is_a?(PG::Error) }.map(&:result).compact
    found = results.map { |result| names.zip('CMDHtcn'.bytes.map { |key| result.error_field(key)&.scrub }).to_h }
    report = {}
    # Ruby also sets the cause of an exception that merely occurred while the error was handled.
    if found.any? && chain.first.message.b.include?(found.first['message'].b)
      error = found.find { |one| one['sqlstate'] != '25P02' } || found.first
      frames = chain.flat_map { |one| one.backtrace.to_a.reverse }.map { |row| File.expand_path(row[/\A.*?(?=:\d)/] || row) }
      report['error'] = error.merge('frames' => frames.uniq, 'isRaised' => true)
    end
    require 'json'
    File.write(path, JSON.generate(report)) if report.any? || !File.exist?(path)
  rescue StandardError, ScriptError
    nil
  end
end
`;
