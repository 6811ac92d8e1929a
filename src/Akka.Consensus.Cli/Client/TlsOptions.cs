using System.CommandLine;
using Akka.Configuration;
using Akka.Consensus.Security;
using Akka.Consensus.Tls;

namespace Akka.Consensus.Cli;

/// <summary>
/// The certificate files from the command line or, if it names none, from a node's configuration or, if that names none, from the
/// environment. The sources are never mixed. Names are checked if any source requires it.
/// </summary>
internal sealed class TlsOptions
{
    private const string CertificateKey = "certificate";
    private const string PrivateKey = "key";
    private const string AuthorityKey = "authority";
    private const string CheckNameKey = "check-name";

    // Not an option, because every user of the machine can see the arguments of a process.
    private const string PasswordKey = "password";

    private static readonly string[] FileKeys = [CertificateKey, PrivateKey, AuthorityKey];

    private readonly Option<string?>[] _files =
    [
        File(CertificateKey, "For a cluster with TLS: this process's certificate, PEM or PKCS#12"),
        File(PrivateKey, "The certificate's private key, if it is in a separate file"),
        File(AuthorityKey, "The certificate authority (CA) that issued the nodes' certificates, PEM or DER"),
    ];

    private readonly Option<bool> _checkName = new(OptionOf(CheckNameKey))
    {
        Description = "A node's certificate must match the name or IP address by which it is reached "
            + $"[default: ${VariableOf(CheckNameKey)} is on]",
    };

    /// <summary>The environment variables for these settings.</summary>
    public static IReadOnlyList<string> Variables { get; } = [.. FileKeys.Append(CheckNameKey).Append(PasswordKey).Select(VariableOf)];

    private static Config ChecksName => ConfigurationFactory.ParseString($"{TlsSettings.Section}.{CheckNameKey} = on");

    public IEnumerable<Option> Options => _files.Append<Option>(_checkName);

    public void AddTo(Command command)
    {
        foreach (var option in Options)
            command.Options.Add(option);
    }

    /// <summary>The settings from the options, without defaults.</summary>
    public Config Given(ParseResult parsed) => HoconFiles.Stack(
        parsed.GetValue(_checkName) ? ChecksName : Config.Empty,
        FilesOf(key => parsed.GetValue(_files[Array.IndexOf(FileKeys, key)]),
            Environment.GetEnvironmentVariable(VariableOf(PasswordKey)) ?? ""));

    /// <summary>Chooses the source of the certificate files.</summary>
    /// <param name="options">The result of <see cref="Given"/>.</param>
    /// <param name="configured">A node's configuration; empty for a client.</param>
    /// <param name="variables">Reads the environment.</param>
    /// <returns>Settings that take precedence over the configuration, and a function that names each key as the chosen source
    /// does.</returns>
    /// <exception cref="CliException">Names must be checked, but there are no certificates; or a variable is neither on nor
    /// off.</exception>
    public static (Config Tls, Func<string, string> NameOf) Choose(Config options, Config configured, Func<string, string?> variables)
    {
        var environment = FilesOf(ValueOf, ValueOf(PasswordKey));
        var (files, nameOf) = NamesFile(options) ? (options, OptionOf)
            : NamesFile(configured) ? (Config.Empty, SettingOf)
            : NamesFile(environment) ? (environment, VariableOf)
            : (Config.Empty, default(Func<string, string>));
        if (nameOf is not null)
            return (HoconFiles.Stack(IsOn(options) || IsSwitchedOn(ValueOf(CheckNameKey)) ? ChecksName : Config.Empty, files), nameOf);
        return IsOn(options)
            ? throw new CliException(
                $"{OptionOf(CheckNameKey)} has no effect without TLS. Give {OptionOf(CertificateKey)} and {OptionOf(AuthorityKey)} too.",
                ExitCodes.Usage)
            : (Config.Empty, SettingOf);

        string? ValueOf(string key) => variables(VariableOf(key)) is { Length: > 0 } value ? value : null;
    }

    private static bool NamesFile(Config config) => FileKeys.Any(key => config.GetString(SettingOf(key), "") is { Length: > 0 });

    private static bool IsOn(Config config) => config.GetSwitch(SettingOf(CheckNameKey));

    private static bool IsSwitchedOn(string? value) => value?.ToUpperInvariant() switch
    {
        null or "OFF" or "FALSE" or "NO" or "0" => false,
        "ON" or "TRUE" or "YES" or "1" => true,
        _ => throw new CliException($"{VariableOf(CheckNameKey)} is '{SecretText.OfShortValue(value)}'. Set it to on or off.",
            ExitCodes.Usage),
    };

    /// <summary>The section with all files, so that a missing one is not taken from another source; empty if no file is named.</summary>
    private static Config FilesOf(Func<string, string?> pathOf, string? password)
    {
        if (FileKeys.All(key => pathOf(key) is null))
            return Config.Empty;
        var values = FileKeys.ToDictionary(key => key, key => pathOf(key) is not { } path ? ""
            : CertificateSource.IsContent(path) ? path : Path.GetFullPath(path));
        if (password is not null)
            values[PasswordKey] = password;
        return ConfigurationFactory.ParseString(string.Join('\n',
            values.Select(v => $"{SettingOf(v.Key)} = {SettingValues.Quoted(v.Value)}")));
    }

    private static string SettingOf(string key) => $"{TlsSettings.Section}.{key}";

    private static string OptionOf(string key) => key == PasswordKey ? VariableOf(key) : $"--{key}";

    private static string VariableOf(string key) => key switch
    {
        PasswordKey => "AKKA_CONSENSUS_CERTIFICATE_PASSWORD",
        _ => $"AKKA_CONSENSUS_{key.ToUpperInvariant().Replace('-', '_')}",
    };

    private static Option<string?> File(string key, string description) => new(OptionOf(key))
    {
        Description = $"{description}. A path, or PEM text [default: ${VariableOf(key)}]",
        HelpName = "FILE",
    };
}
