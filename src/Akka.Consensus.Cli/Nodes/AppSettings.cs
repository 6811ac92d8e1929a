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

    private readonly Option<string> _environment = new("--environment")
    {
        Description = "With --appsettings: also read appsettings.NAME.json "
            + "[default: DOTNET_ENVIRONMENT, ASPNETCORE_ENVIRONMENT, or Production]",
        HelpName = "NAME",
    };

    public AppSettings(Command command)
    {
        command.Add(_files);
        command.Add(_section);
        command.Add(_environment);
    }

    /// <summary>The given files, each followed by that of the host's environment if it exists. A later one wins.</summary>
    public List<string> FilesIn(ParseResult parsed)
    {
        var given = parsed.GetValue(_files) ?? [];
        var named = parsed.GetValue(_environment) ?? Variable("DOTNET_ENVIRONMENT") ?? Variable("ASPNETCORE_ENVIRONMENT");
        var files = new List<string>();
        foreach (var file in given)
        {
            files.Add(file);

            // Whoever lists appsettings.Staging.json has chosen an environment, and must not get the keys of production.
            var isChosen = named is null && Array.Exists(given, other => IsVariant(other, file));
            var variant = Path.ChangeExtension(file, $"{named ?? "Production"}.json");
            if (!isChosen && File.Exists(variant) && !given.Contains(variant))
                files.Add(variant);
        }

        return files;

        static string? Variable(string name) => Environment.GetEnvironmentVariable(name) is { Length: > 0 } value ? value : null;

        static bool IsVariant(string other, string file) => Path.GetFileNameWithoutExtension(other)
            .StartsWith($"{Path.GetFileNameWithoutExtension(file)}.", StringComparison.Ordinal);
    }

    /// <returns>Null if no file is given.</returns>
    public Config? Read(ParseResult parsed)
    {
        if (FilesIn(parsed) is not [_, ..] files)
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
