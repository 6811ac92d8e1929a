using System.CommandLine;
using Akka.Configuration;
using Akka.Consensus.Hosting;
using Microsoft.Extensions.Configuration;

namespace Akka.Consensus.Cli;

/// <summary>The options that read the settings of an application's node as the application does.</summary>
internal sealed class AppSettings
{
    private readonly Option<string[]> _files = new("--appsettings")
    {
        Description = "An application's appsettings.json; repeatable, a later one wins, and environment variables win over all.",
        HelpName = "FILE",
    };

    private readonly Option<string> _section = new("--section")
    {
        Description = "With --appsettings: the section that the application passes to WithConsensus.",
        HelpName = "NAME",
        DefaultValueFactory = _ => "Consensus",
    };

    public AppSettings(Command command)
    {
        command.Add(_files);
        command.Add(_section);
    }

    /// <returns>Null if no file is given.</returns>
    public Config? Read(ParseResult parsed)
    {
        if (parsed.GetValue(_files) is not [_, ..] files)
            return null;
        using var configuration = new ConfigurationManager();
        foreach (var file in files)
        {
            try
            {
                configuration.AddJsonStream(new MemoryStream(File.ReadAllBytes(file)));
            }
            catch (Exception failure) when (failure is IOException or UnauthorizedAccessException or ArgumentException or FormatException
                or System.Text.Json.JsonException)
            {
                throw new CliException($"--appsettings {file} cannot be read. {failure.Message}", ExitCodes.Usage);
            }
        }

        configuration.AddEnvironmentVariables();
        return OptionsBinder.Read(configuration.GetSection(parsed.GetRequiredValue(_section))).ToHocon().ToConfig();
    }
}
