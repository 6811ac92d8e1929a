using System.CommandLine;
using System.Globalization;
using Akka.Actor;
using Akka.Configuration;
using Akka.Consensus.Transactions;

namespace Akka.Consensus.Cli.Lab.Demo.Transfer;

/// <summary>A node of <c>demo transfer</c>: like <c>node</c>, with banks on it. Hidden: not for users.</summary>
internal static class BankNodeCommand
{
    public const string Name = "bank-node";

    /// <summary>The number of banks on each node.</summary>
    public const int BanksPerNode = 5;

    /// <summary>The name of a bank's actor.</summary>
    public static string BankName(int number) => string.Create(CultureInfo.InvariantCulture, $"bank-{number}");

    public static Command Create()
    {
        var id = new Option<string>("--id") { Required = true };
        var data = new Option<string>("--data") { Required = true };
        var command = new Command(Name, "Run a node of `demo transfer`.") { id, data };
        command.Hidden = true;
        command.SetAction(parsed => RunAsync(parsed.GetRequiredValue(id), parsed.GetRequiredValue(data)));
        return command;
    }

    private static Task<int> RunAsync(string id, string data)
    {
        var settings = NodeSettings.Load(id, [], data, Config.Empty);
        return NodeCommand.RunAsync(settings with { Config = JournalOfBank(settings.Folder).WithFallback(settings.Config) }, system =>
        {
            for (var number = 1; number <= BanksPerNode; number++)
            {
                var own = number;
                system.ActorOf(ParticipantActor.Supervised(Props.Create(() => new BankActor(id, own))), BankName(number));
            }

            PostgresBank.StartOn(id, system);
            system.ActorOf(Props.Create(() => new Teller()), "teller");
        });
    }

    /// <summary>The application's journal, separate from that of the voter.</summary>
    internal static Config JournalOfBank(string folder) => ConfigurationFactory.ParseString($$"""
        akka.persistence.journal {
          plugin = "akka.persistence.journal.sql"
          sql {
            class = "Akka.Persistence.Sql.Journal.SqlWriteJournal, Akka.Persistence.Sql"
            provider-name = "SQLite.MS"
            connection-string = {{SettingValues.Quoted($"Data Source={Path.Combine(folder, "bank.db")}")}}
          }
        }
        """).WithFallback(Akka.Persistence.Sql.SqlPersistence.DefaultConfiguration);
}
