using System.Collections.Concurrent;
using System.Text.RegularExpressions;
using Akka.Actor;
using Akka.Configuration;
using Akka.Consensus.Cli;
using Akka.Consensus.Hosting;
using Akka.Consensus.Tls;
using Akka.Hosting;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Xunit;

namespace Akka.Consensus.MultiNode.Tests.Tls;

/// <summary>Each secret gets a marked value, in each right and wrong form. No part of it may be shown.</summary>
public sealed class NoSecretShownSpec : IDisposable
{
    private static readonly string[] FreeSecrets = ["GroupKey", "AcceptedGroupKey", "OperatorSecret"];
    private static readonly string[] Sources = ["certificate", "key", "authority"];

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("akka-consensus-");
    private readonly MarkedSecrets _secrets = new(seed: 1);
    private readonly Lines _log = new();

    private string Sqlite => $"Data Source={Path.Combine(_folder.FullName, "shop.db")};Pooling=false";

    [Fact]
    public void PEM_text_should_work_as_secret_stores_deliver_it()
    {
        var (certificate, key) = (_secrets.Certificate, _secrets.Key);
        foreach (var deliver in MarkedSecrets.Deliveries)
        {
            var authority = deliver(_secrets.Authority);
            AssertUsable(Tls(deliver(certificate), deliver(key), authority));
            AssertUsable(Tls(deliver($"{key}\n{certificate}"), "", authority));
        }

        AssertUsable(Tls(_secrets.Pkcs12, "", _secrets.Authority, _secrets.Password));
        AssertUsable(Tls(FileWith(certificate), FileWith(key.Replace("\n", @"\n")), _secrets.Authority));

        static void AssertUsable(Config config)
        {
            var credentials = Credentials.Read(TlsSettings.Create(config)!);
            Assert.True(credentials.Own.HasPrivateKey);
            Assert.Null(credentials.Flaw);
        }
    }

    [Fact]
    public async Task A_wrong_value_for_TLS_should_be_refused_by_the_name_of_its_setting()
    {
        string[] right = [_secrets.Certificate, _secrets.Key, _secrets.Authority];
        foreach (var wrong in _secrets.Recognizable.Append(_secrets.Password).Append(_secrets.Pkcs12[..401]))
        {
            foreach (var (index, name) in Sources.Index())
            {
                string[] values = [.. right[..index], wrong, .. right[(index + 1)..]];
                var refusal = Record.Exception(() => TlsSettings.RequireUsable(Tls(values[0], values[1], values[2])));
                if (refusal is null)
                    continue;
                var ended = await RunAsync(["status", .. Sources.Zip(values).SelectMany(each => new[] { $"--{each.First}", each.Second })]);

                _secrets.AssertAbsent($"{refusal} {ended}");
                Assert.Contains($"akka.consensus.tls.{name}", refusal.Message, StringComparison.Ordinal);
                Assert.Contains($"--{name}", ended.Error, StringComparison.Ordinal);
            }
        }
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public void A_secret_in_any_other_key_of_HOCON_should_be_refused(int seed)
    {
        var (secrets, random, defaults) = (new MarkedSecrets(seed), new Random(seed), Consensus.DefaultConfig());
        string[] values = [.. secrets.Recognizable];
        var keys = defaults.GetConfig("akka.consensus").Leaves().Select(leaf => leaf.Path)
            .Where(key => !Secrets.MayBeSecret(key) && key is not "transactions.accept-missing-events");
        foreach (var key in keys.Concat(["tls.keys", "group-keys", "operatorsecret", secrets.Password]))
        {
            var value = Quoted(values[random.Next(values.Length)]);
            Config config = $"akka.consensus.{key} = {(random.Next(2) == 0 ? value : $"[{value}]")}";

            var refusal = Assert.Throws<ConsensusConfigurationException>(() => ConsensusSettings.Create(config.WithFallback(defaults)));

            secrets.AssertAbsent($"{refusal}");
        }

        foreach (var key in (string[])["join", "voters", "client.session-ttl", "max-backlog"])
        {
            Config config = $"akka.consensus.{key} = {secrets.Password}";
            secrets.AssertAbsent($"{Assert.ThrowsAny<Exception>(() => ConsensusSettings.Create(config.WithFallback(defaults)))}");
        }
    }

    [Fact]
    public async Task A_secret_in_any_other_option_should_be_refused()
    {
        var random = new Random(1);
        string[] values = [.. _secrets.Recognizable];
        var options = typeof(ConsensusOptions).GetProperties().Where(option => option.CanWrite).Select(option => option.Name)
            .Except(FreeSecrets).Concat(["Host", "Port", "TablePrefix", "SystemName"])
            .Concat(["Tls:CheckName", "Tls:AllowedNames", "Tls:AllowedNames:0", "Tls:PrivateKey", "Tls:Key:0", "GroupKeys", "Key"]);
        foreach (var option in options)
            await AssertRefusedAsync(Sqlite, (option, values[random.Next(values.Length)]));
        foreach (var option in (string[])["Port", "Tls:CheckName", "SessionTimeToLive", "Tls", _secrets.Password])
            await AssertRefusedAsync(Sqlite, (option, _secrets.Password));
        await AssertRefusedAsync(Sqlite, ("Tls:Certificate", _secrets.Key), ("Tls:Authority", _secrets.Authority));
    }

    [Fact]
    public async Task A_malformed_connection_string_should_be_refused()
    {
        var (password, port) = (_secrets.Password, FreePorts.Take(1));
        string[] wrong =
        [
            $"postgres://shop:{password}@127.0.0.1:{port}/shop", $"postgresql://shop:{password}@127.0.0.1:{port}/shop?sslmode=require",
            $"Host=postgres://shop:{password}@127.0.0.1:{port}", $"host=127.0.0.1 port={port} password={password}",
            $"Host=127.0.0.1;Port={port};Username=shop,Password={password}", $"Host=127.0.0.1;Port={port};Password=a;{password}=b",
            $"Host=127.0.0.1;Port={port};Password=a;{password};Username=shop", $"Host=127.0.0.1;Port={port};Password='{password}",
            $"Host=127.0.0.1;Port={port};Pasword={password}", _secrets.GroupKey, _secrets.Key,
        ];
        foreach (var connectionString in wrong)
            await AssertRefusedAsync(connectionString);
    }

    [Fact]
    public async Task The_CLI_should_not_show_a_secret_of_a_malformed_file_or_command()
    {
        var (key, password) = (_secrets.Key, _secrets.Password);
        string[] files =
        [
            $"tls.key = {key}", $"tls.key = \"{key}\"", $"tls.key = \"\"\"{key}", $"tls {{\n{key}\n}}", $"tls.password = a,{password}",
            $"tls.password = a,{password}=b", $"tls.password = ${{{password}}}", $"tls.password = \"\\q{password}\"",
            $"group-key {_secrets.GroupKey}", $"group-key =\n{password}\n{password}", $"operator-secret = [{password}",
            $"journal.connection-string = postgres://shop:{password}@127.0.0.1", $"zone = \"{_secrets.GroupKey}\"", $"voters = {password}",
        ];
        foreach (var text in files)
        {
            var file = FileWith($"akka.consensus {{\n{text}\n}}");
            var ended = await RunAsync(["node", "--id", "node-1", "--data", Path.Combine(_folder.FullName, "node"), "--config", file]);

            _secrets.AssertAbsent($"{ended}");
            Assert.Equal(ExitCodes.Usage, ended.ExitCode);
        }

        foreach (var secret in _secrets.Recognizable)
        {
            _secrets.AssertAbsent($"{await RunAsync(["status", "--keys", secret])} {await RunAsync(["status", secret])}");
            _secrets.AssertAbsent($"{await RunAsync(["node", "--config", secret])} {await RunAsync(["node", "--voters", secret])}");
        }
    }

    [Fact]
    public async Task A_running_replica_should_show_no_secret_in_its_log_its_console_or_the_CLI()
    {
        var port = FreePorts.Take(1);
        var combined = $"{_secrets.Certificate}\n{_secrets.Key}";
        await using var app = Build(Sqlite, ("Port", $"{port}"), ("Tls:Certificate", _secrets.Pkcs12), ("Tls:Password", _secrets.Password),
            ("Tls:Key", _secrets.Key), ("Tls:Authority", _secrets.Authority), ("GroupKey", _secrets.GroupKey),
            ("AcceptedGroupKey", _secrets.Password), ("OperatorSecret", _secrets.OperatorSecret));
        app.Services.GetRequiredService<AkkaConfigurationBuilder>().AddHocon(
            $"akka.log-config-on-start = on, shop.database = \"Host=db;Password={_secrets.Password}\"", HoconAddMode.Prepend);
        app.MapConsensusConsole().AllowAnonymous();
        await app.StartAsync();
        await using (await app.Services.GetRequiredService<IReplicatedLocks>().Get("orders").AcquireAsync(Patience))
        {
            var console = $"{app.Urls.Single()}/consensus/";
            using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false }) { BaseAddress = new Uri(console) };
            var first = await http.GetStringAsync(console);
            var links = Regex.Matches(first, "href=\"([^\":]+)\"").Select(link => link.Groups[1].Value).Distinct().ToList();
            var status = await RunAsync(["locks", "--contact", $"127.0.0.1:{port}", "--certificate", combined, "--authority",
                _secrets.Authority]);

            Assert.True(links.Count > 3, first);
            foreach (var link in links)
                _secrets.AssertAbsent(await http.GetStringAsync(link));
            Assert.Contains("orders", status.Output, StringComparison.Ordinal);
            _secrets.AssertAbsent($"{status}");
        }

        await UntilAsync(() => _log.Any(line => line.Contains("akka.consensus.group-key = ***", StringComparison.Ordinal)));
        await app.StopAsync();
        _secrets.AssertAbsent(string.Join('\n', _log));
    }

    [Fact]
    public async Task Without_a_host_the_log_of_the_configuration_should_need_Identify()
    {
        var config = ConfigurationFactory.ParseString($$"""
            akka { log-config-on-start = on, loggers = [], stdout-loglevel = OFF, consensus.operator-secret = {{_secrets.Password}} }
            """);
        var (plain, identified) = (ActorSystem.Create("plain", config), ActorSystem.Create("identified", Consensus.Identify(config)));

        var refusal = Record.Exception(() => Consensus.Get(plain));
        Consensus.Get(identified);

        await Task.WhenAll(plain.Terminate(), identified.Terminate());
        Assert.Contains("writes akka.consensus.operator-secret to the log", refusal?.Message, StringComparison.Ordinal);
        Assert.False(identified.Settings.LogConfigOnStart);
    }

    public void Dispose()
    {
        _log.Dispose();
        _folder.Delete(recursive: true);
    }

    private static Config Tls(string certificate, string key, string authority, string password = "") => $$"""
        akka.consensus.tls {
          certificate = {{Quoted(certificate)}}, key = {{Quoted(key)}}, authority = {{Quoted(authority)}}, password = {{Quoted(password)}}
        }
        """;

    private static Task<Ended> RunAsync(string[] arguments) =>
        InProcessTool.RunAsync(arguments, contacts: $"127.0.0.1:{FreePorts.Take(1)}", timeout: "60s");

    private string FileWith(string text)
    {
        var file = Path.Combine(_folder.FullName, $"{Guid.NewGuid()}");
        File.WriteAllText(file, text);
        return file;
    }

    private async Task AssertRefusedAsync(string connectionString, params (string Key, string Value)[] settings)
    {
        await using var app = Build(connectionString, settings);

        var refusal = await Assert.ThrowsAnyAsync<Exception>(() => app.StartAsync());

        _secrets.AssertAbsent($"{refusal} {string.Join('\n', _log)}");
        Assert.Contains(nameof(ConsensusConfigurationException), $"{refusal}", StringComparison.Ordinal);
        _log.Clear();
    }

    private WebApplication Build(string connectionString, params (string Key, string Value)[] settings)
    {
        var builder = WebApplication.CreateSlimBuilder(new WebApplicationOptions { EnvironmentName = "Production" });
        builder.Configuration.Sources.Clear();
        builder.Configuration.AddInMemoryCollection([new("Consensus:Host", "127.0.0.1"), new("Consensus:DataDirectory", _folder.FullName)])
            .AddInMemoryCollection(settings.Select(each => KeyValuePair.Create($"Consensus:{each.Key}", (string?)each.Value)));
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        builder.Logging.ClearProviders().AddProvider(_log).SetMinimumLevel(LogLevel.Trace);
        var database = connectionString == Sqlite ? ConsensusDatabase.Sqlite : ConsensusDatabase.PostgreSql;
        builder.Services.AddConsensus(database, connectionString, builder.Configuration.GetSection("Consensus"));
        return builder.Build();
    }

    private sealed class Lines : ConcurrentQueue<string>, ILoggerProvider, ILogger
    {
        public ILogger CreateLogger(string categoryName) => this;

        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => true;

        public void Log<TState>(LogLevel logLevel, EventId eventId, TState state, Exception? exception,
            Func<TState, Exception?, string> formatter) => Enqueue($"{formatter(state, exception)} {exception}");

        public void Dispose()
        {
        }
    }
}
