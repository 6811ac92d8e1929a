using Akka.Consensus.Cli.Lab.Demo.Transfer;
using Xunit;

namespace Akka.Consensus.MultiNode.Tests.Lab;

/// <summary>The settings of a node of <c>demo transfer</c>.</summary>
public sealed class BankNodeSpec
{
    [Fact]
    public void A_Windows_path_should_reach_the_journal_unchanged()
    {
        const string Folder = @"C:\Users\Ada Lovelace\node-1";

        Assert.Equal($"Data Source={Path.Combine(Folder, "bank.db")}",
            BankNodeCommand.JournalOfBank(Folder).GetString("akka.persistence.journal.sql.connection-string"));
    }
}
